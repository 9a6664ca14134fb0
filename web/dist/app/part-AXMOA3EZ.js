import{a as o}from"./part-OFNK4MLQ.js";import"./part-HSEWWJ2Z.js";export{o as toggleMark};
