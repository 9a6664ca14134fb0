import{a as o,b as r,c as m}from"./part-RIKTHHQY.js";import"./part-IS74MAH7.js";export{o as parse,m as plain,r as starsToBold};
