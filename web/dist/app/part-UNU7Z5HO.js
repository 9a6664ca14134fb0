import{a as o,b as r}from"./part-54WKYSQZ.js";import"./part-IF45VC4F.js";import"./part-VQXOMQQE.js";export{o as QrCode,r as QrDialog};
