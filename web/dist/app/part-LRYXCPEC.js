import{a as o}from"./part-A7DVLHDY.js";import"./part-AMMNDGXC.js";export{o as toggleMark};
