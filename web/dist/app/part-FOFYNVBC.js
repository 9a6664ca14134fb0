import{a as o,b as r,c as m}from"./part-Z2QK6TQW.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as parse,m as plain,r as starsToBold};
