import{a as o,b as r}from"./part-TPXSYY4B.js";import"./part-YCTCIJYG.js";import"./part-4L7GXEQ6.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as QrCode,r as QrDialog};
