import{a as o,b as r,c as m}from"./part-WQAUCMS7.js";import"./part-AMMNDGXC.js";export{o as parse,m as plain,r as starsToBold};
