import{a as o,b as r}from"./part-R6DR5XIX.js";import"./part-PFTV6YJO.js";import"./part-6L5LYLWP.js";export{o as QrCode,r as QrDialog};
