import{a as o}from"./part-HFNM3MON.js";import"./part-Y5XWJ2LO.js";export{o as toggleMark};
