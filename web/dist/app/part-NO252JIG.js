import{a as o,b as r}from"./part-B5UYOU5S.js";import"./part-UA5E6SUK.js";import"./part-JVBSH3KR.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as QrCode,r as QrDialog};
