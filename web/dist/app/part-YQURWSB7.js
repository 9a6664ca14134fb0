import{a as o,b as r}from"./part-L3LAGLG2.js";import"./part-WJTUF2X5.js";import"./part-7QA6ECQ6.js";export{o as QrCode,r as QrDialog};
