import{a as o,b as r,c as m}from"./part-OGUXG4BS.js";import"./part-HSEWWJ2Z.js";export{o as parse,m as plain,r as starsToBold};
