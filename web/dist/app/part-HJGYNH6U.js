import{a as o}from"./part-TAQ7CSB2.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as toggleMark};
