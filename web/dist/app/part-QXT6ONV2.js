import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as expireGroup,r as expireStore};
