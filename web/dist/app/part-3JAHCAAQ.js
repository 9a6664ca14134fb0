import{a as o,b as r}from"./part-4VD7RRJB.js";import"./part-OSRX6TSL.js";import"./part-Y5QLIIGS.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as QrCode,r as QrDialog};
