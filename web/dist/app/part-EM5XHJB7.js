import{a as o,b as r,c as m}from"./part-VTZIA56S.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as parse,m as plain,r as starsToBold};
