import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as expireGroup,r as expireStore};
