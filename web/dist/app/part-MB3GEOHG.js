import{a as o,b as r,c as m}from"./part-BQIFR5XZ.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as parse,m as plain,r as starsToBold};
