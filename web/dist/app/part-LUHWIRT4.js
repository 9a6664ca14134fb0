import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as expireGroup,r as expireStore};
