import{a as o,b as r}from"./part-XJLQGDLV.js";import"./part-7T76EWU7.js";import"./part-C6ICEGOF.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as QrCode,r as QrDialog};
