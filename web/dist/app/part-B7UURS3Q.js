import{a as o,b as r}from"./part-C7XOBAOV.js";import"./part-7OVSKQBM.js";import"./part-7BHDPV25.js";export{o as QrCode,r as QrDialog};
