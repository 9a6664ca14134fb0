import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as expireGroup,r as expireStore};
