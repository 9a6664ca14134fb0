import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as expireGroup,r as expireStore};
