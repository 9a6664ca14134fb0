import{a as o,b as r,c as m}from"./part-O3VFUECF.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as parse,m as plain,r as starsToBold};
