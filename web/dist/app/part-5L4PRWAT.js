import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as expireGroup,r as expireStore};
