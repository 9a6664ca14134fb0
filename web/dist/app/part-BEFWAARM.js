import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as expireGroup,r as expireStore};
