import{a as o,b as r}from"./part-HQAFTTAG.js";import"./part-GZQCQ3TG.js";import"./part-DELD2KH4.js";export{o as QrCode,r as QrDialog};
