import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as expireGroup,r as expireStore};
