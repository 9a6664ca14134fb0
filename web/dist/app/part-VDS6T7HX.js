import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as expireGroup,r as expireStore};
