import{a as o,b as r}from"./part-KJV6NHTQ.js";import"./part-KS2UOII3.js";import"./part-XCJGLTNR.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as QrCode,r as QrDialog};
