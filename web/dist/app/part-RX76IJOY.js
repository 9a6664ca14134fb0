import{a as o,b as r,c as m}from"./part-M7G5OAVX.js";import"./part-U2VPRJIP.js";export{o as parse,m as plain,r as starsToBold};
