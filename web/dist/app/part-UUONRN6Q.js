import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as expireGroup,r as expireStore};
