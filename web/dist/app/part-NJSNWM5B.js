import{a as o,b as r,c as m}from"./part-3Z66GYCK.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as parse,m as plain,r as starsToBold};
