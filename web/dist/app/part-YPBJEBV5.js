import{a as o}from"./part-3BATQ7DL.js";import"./part-EJBUDOR6.js";import"./part-WKLV546G.js";import"./part-5TPFUNGN.js";import"./part-Y5XWJ2LO.js";export{o as Devices};
