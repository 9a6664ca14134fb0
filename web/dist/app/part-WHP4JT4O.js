import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as expireGroup,r as expireStore};
