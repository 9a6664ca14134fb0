import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as expireGroup,r as expireStore};
