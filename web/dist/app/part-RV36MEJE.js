import{a as o,b as r,c as m}from"./part-PULNHI6R.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as parse,m as plain,r as starsToBold};
