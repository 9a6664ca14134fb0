import{a as o,b as r,c as m}from"./part-ZW3PST2Y.js";import"./part-ZTAI55UO.js";export{o as parse,m as plain,r as starsToBold};
