import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as expireGroup,r as expireStore};
