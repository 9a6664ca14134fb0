import{a as o}from"./part-BDHK53HQ.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as toggleMark};
