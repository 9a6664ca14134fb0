import{a as o,b as r,c as m}from"./part-Q3QEDIZI.js";import"./part-F6TKOEMA.js";export{o as parse,m as plain,r as starsToBold};
