import{a as o,b as r,c as m}from"./part-LATMUBZ7.js";import"./part-G2DOYTGT.js";export{o as parse,m as plain,r as starsToBold};
