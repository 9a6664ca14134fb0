import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as expireGroup,r as expireStore};
