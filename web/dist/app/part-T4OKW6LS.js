import{a as o}from"./part-XJRHRKDA.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as words};
