import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as expireGroup,r as expireStore};
