import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as expireGroup,r as expireStore};
