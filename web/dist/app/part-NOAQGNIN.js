import{a as o,b as r,c as m}from"./part-3PJAJUFZ.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as parse,m as plain,r as starsToBold};
