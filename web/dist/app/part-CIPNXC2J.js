import{a as o,b as r,c as m}from"./part-B6VVFOIN.js";import"./part-DELD2KH4.js";export{o as parse,m as plain,r as starsToBold};
