import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as expireGroup,r as expireStore};
