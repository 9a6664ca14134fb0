import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as expireGroup,r as expireStore};
