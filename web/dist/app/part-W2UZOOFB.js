import{a as o,b as r,c as m}from"./part-2NASCIZY.js";import"./part-VUORVZUD.js";export{o as parse,m as plain,r as starsToBold};
