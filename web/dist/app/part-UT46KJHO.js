import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as expireGroup,r as expireStore};
