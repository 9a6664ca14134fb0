import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as expireGroup,r as expireStore};
