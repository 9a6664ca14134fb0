import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as expireGroup,r as expireStore};
