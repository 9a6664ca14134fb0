import{a as o}from"./part-35W32YMO.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as toggleMark};
