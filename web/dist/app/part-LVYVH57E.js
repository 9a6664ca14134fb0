import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as expireGroup,r as expireStore};
