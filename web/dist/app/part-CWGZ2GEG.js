import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as expireGroup,r as expireStore};
