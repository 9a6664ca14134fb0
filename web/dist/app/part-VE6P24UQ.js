import{a as o}from"./part-V5G6MJI4.js";import"./part-B52IB6VL.js";export{o as toggleMark};
