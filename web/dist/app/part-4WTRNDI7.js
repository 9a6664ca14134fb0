import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as expireGroup,r as expireStore};
