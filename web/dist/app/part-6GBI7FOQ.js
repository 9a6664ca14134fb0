import{a as o,b as r}from"./part-EPZSHLV2.js";import"./part-R53ZWQJH.js";import"./part-ABNDZKVB.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as QrCode,r as QrDialog};
