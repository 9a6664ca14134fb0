import{a as o,b as r}from"./part-ACXW3FTM.js";import"./part-NTO43KPU.js";import"./part-ZIDLFAE6.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as QrCode,r as QrDialog};
