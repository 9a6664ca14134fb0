import{a as o,b as r,c as m}from"./part-VDDJWHEO.js";import"./part-4SOLH3L3.js";export{o as parse,m as plain,r as starsToBold};
