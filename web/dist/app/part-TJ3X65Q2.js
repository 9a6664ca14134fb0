import{a as o,b as r,c as m}from"./part-3N5C2D37.js";import"./part-3JGV3J2G.js";export{o as parse,m as plain,r as starsToBold};
