import{a as o,b as r,c as m}from"./part-KCFBO37O.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as parse,m as plain,r as starsToBold};
