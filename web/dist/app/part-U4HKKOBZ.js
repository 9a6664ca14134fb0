import{a as o,b as r,c as m}from"./part-DATZJNIA.js";import"./part-MGTY7JVR.js";export{o as parse,m as plain,r as starsToBold};
