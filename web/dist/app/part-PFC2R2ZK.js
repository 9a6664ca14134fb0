import{a as o,b as r,c as m}from"./part-M6TAFJJK.js";import"./part-B3AMS7JK.js";export{o as parse,m as plain,r as starsToBold};
