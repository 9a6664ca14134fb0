import{a as o,b as r}from"./part-NFU2DIWL.js";import"./part-YKXR425B.js";import"./part-AQKEEF6O.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as QrCode,r as QrDialog};
