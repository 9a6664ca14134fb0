import{a as o,b as r,c as m}from"./part-XUSQA6DD.js";import"./part-2QUPG67L.js";export{o as parse,m as plain,r as starsToBold};
