import{a as o,b as r}from"./part-JYLAD3KG.js";import"./part-DRFY6KZH.js";import"./part-HSEWWJ2Z.js";export{o as QrCode,r as QrDialog};
