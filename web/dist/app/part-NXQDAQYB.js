import{a as o,b as r,c as m}from"./part-EWXPDGGG.js";import"./part-6YIWYBP7.js";export{o as parse,m as plain,r as starsToBold};
