import{a as o,b as r}from"./part-E67RFPEN.js";import"./part-GQWOEGB7.js";import"./part-5RB7SNJA.js";export{o as QrCode,r as QrDialog};
