import{a as o,b as r}from"./part-5ZXL5WYC.js";import"./part-LUVTADYA.js";import"./part-DMALRSD7.js";export{o as QrCode,r as QrDialog};
