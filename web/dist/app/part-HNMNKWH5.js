import{a as o}from"./part-UMEOBJ4D.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as words};
