import{a as o,b as r,c as m}from"./part-OBMAJWRS.js";import"./part-7TDMUSDX.js";export{o as parse,m as plain,r as starsToBold};
