import{a as o,b as r,c as m}from"./part-ONWX2N5A.js";import"./part-Z2E3CB6L.js";export{o as parse,m as plain,r as starsToBold};
