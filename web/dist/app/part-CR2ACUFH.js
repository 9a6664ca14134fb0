import{a as o,b as r,c as m}from"./part-3AKSLOVG.js";import"./part-BFRG5Z4T.js";export{o as parse,m as plain,r as starsToBold};
