import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as expireGroup,r as expireStore};
