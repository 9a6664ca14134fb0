import{a as o,b as r}from"./part-GWBSWT4Z.js";import"./part-MNK4MWWE.js";import"./part-3ZUBZ5Q3.js";export{o as QrCode,r as QrDialog};
