import{a as o,b as r}from"./part-VLJAZ56C.js";import"./part-XU2CCJCG.js";import"./part-CZX7MIT4.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as QrCode,r as QrDialog};
