import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as expireGroup,r as expireStore};
