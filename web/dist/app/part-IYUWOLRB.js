import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as expireGroup,r as expireStore};
