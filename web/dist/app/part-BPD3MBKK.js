import{a as o,b as r,c as m}from"./part-AFCAZOPW.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as parse,m as plain,r as starsToBold};
