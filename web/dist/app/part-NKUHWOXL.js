import{a as o}from"./part-Z2MR3GFH.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as words};
