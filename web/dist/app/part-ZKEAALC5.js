import{a as o}from"./part-PW4CWKH4.js";import"./part-GF5SGMRF.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as testCalls};
