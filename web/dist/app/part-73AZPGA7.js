import{a as o,b as r}from"./part-KOCBGQZT.js";import"./part-M3Z2MEC5.js";import"./part-ZTAI55UO.js";export{o as QrCode,r as QrDialog};
