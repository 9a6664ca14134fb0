import{a as o}from"./part-MXJG3QQ3.js";import"./part-4YC2SM3S.js";export{o as toggleMark};
