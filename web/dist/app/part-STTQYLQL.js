import{a as o,b as r}from"./part-2NBLVPUI.js";import"./part-KZUC6FMU.js";import"./part-5WYNJ7ZV.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as QrCode,r as QrDialog};
