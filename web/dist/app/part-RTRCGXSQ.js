import{a as o,b as r}from"./part-FLPPIJ56.js";import"./part-XHD2TQET.js";import"./part-2DC3HAU6.js";export{o as QrCode,r as QrDialog};
