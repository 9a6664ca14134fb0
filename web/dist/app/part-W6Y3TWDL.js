import{a as o}from"./part-2P64MKKO.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as words};
