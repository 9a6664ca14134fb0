import{a as o}from"./part-R6H3HLLV.js";import"./part-3ZUBZ5Q3.js";export{o as toggleMark};
