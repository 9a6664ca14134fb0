import{a as o,b as r}from"./part-FK2RNSYK.js";import"./part-GSTWWJZA.js";import"./part-6YIWYBP7.js";export{o as QrCode,r as QrDialog};
