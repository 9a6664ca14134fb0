import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as expireGroup,r as expireStore};
