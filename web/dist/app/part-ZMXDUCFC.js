import{a as o,b as r,c as m}from"./part-YDPEQ7WN.js";import"./part-YFTMT4YQ.js";export{o as parse,m as plain,r as starsToBold};
