import{a as o}from"./part-2L2TVO4P.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as words};
