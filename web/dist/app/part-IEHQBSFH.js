import{a as o,b as r,c as m}from"./part-ALFWLOTS.js";import"./part-NXQ5OKCL.js";export{o as parse,m as plain,r as starsToBold};
