import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as expireGroup,r as expireStore};
