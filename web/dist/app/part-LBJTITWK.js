import{a as o,b as r,c as m}from"./part-QHGYQAPB.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as HOLDS,r as holdsIn,m as search};
