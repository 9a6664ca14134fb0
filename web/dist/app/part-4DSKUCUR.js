import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as expireGroup,r as expireStore};
