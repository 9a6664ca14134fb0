import{a as o,b as r,c as m}from"./part-FWXKGRQJ.js";import"./part-6L5LYLWP.js";export{o as parse,m as plain,r as starsToBold};
