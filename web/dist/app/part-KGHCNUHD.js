import{a as o,b as r}from"./part-ZC736XGY.js";import"./part-MLKHSOXD.js";import"./part-TDY7ZWIE.js";export{o as QrCode,r as QrDialog};
