import{a as o}from"./part-WQQ26NVG.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as toggleMark};
