import{a as o,b as r,c as m}from"./part-LFLBCPKR.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as HOLDS,r as holdsIn,m as search};
