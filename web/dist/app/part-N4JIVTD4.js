import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as expireGroup,r as expireStore};
