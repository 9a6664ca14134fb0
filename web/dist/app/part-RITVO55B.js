import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as expireGroup,r as expireStore};
