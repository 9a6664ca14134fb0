import{a as o,b as r,c as m}from"./part-2ZWBALUE.js";import"./part-3ZUBZ5Q3.js";export{o as parse,m as plain,r as starsToBold};
