import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as expireGroup,r as expireStore};
