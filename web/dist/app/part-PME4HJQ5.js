import{a as o,b as r,c as m}from"./part-DBX6V2SQ.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as parse,m as plain,r as starsToBold};
