import{a as o,b as r}from"./part-F2YL2GUV.js";import"./part-AIQDVLJC.js";import"./part-D6BLPRSI.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as QrCode,r as QrDialog};
