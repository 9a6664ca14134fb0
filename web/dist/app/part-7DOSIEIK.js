import{a as o,b as r}from"./part-ZB4DMAPF.js";import"./part-7CNXZWFD.js";import"./part-4SOLH3L3.js";export{o as QrCode,r as QrDialog};
