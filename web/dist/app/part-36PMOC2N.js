import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as expireGroup,r as expireStore};
