import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as expireGroup,r as expireStore};
