import{a as o,b as r}from"./part-K47U36FP.js";import"./part-HTVOCLDC.js";import"./part-NAKBXJVA.js";export{o as QrCode,r as QrDialog};
