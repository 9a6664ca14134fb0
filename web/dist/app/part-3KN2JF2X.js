import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as expireGroup,r as expireStore};
