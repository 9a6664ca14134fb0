import{a as o,b as r}from"./part-VY73VKKA.js";import"./part-NZBI5M26.js";import"./part-4DNFWMXR.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as QrCode,r as QrDialog};
