import{a as o}from"./part-3GTT7CW2.js";import"./part-G2DOYTGT.js";export{o as toggleMark};
