import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as expireGroup,r as expireStore};
