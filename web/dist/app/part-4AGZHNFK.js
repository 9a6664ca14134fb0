import{a as o,b as r,c as m}from"./part-ZMUWGFBV.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as parse,m as plain,r as starsToBold};
