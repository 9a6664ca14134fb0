import{a as o,b as r,c as m}from"./part-DDEJWUSF.js";import"./part-QACPOZ5P.js";export{o as parse,m as plain,r as starsToBold};
