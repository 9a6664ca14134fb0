import{a as o,b as r,c as m}from"./part-FC26V7G2.js";import"./part-EXBL6LDN.js";export{o as parse,m as plain,r as starsToBold};
