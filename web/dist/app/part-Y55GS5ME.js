import{a as o,b as r,c as m}from"./part-SNMJ5QGC.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as parse,m as plain,r as starsToBold};
