import{a as o}from"./part-ZI2GWET4.js";import"./part-TAPLYXRH.js";import"./part-W3OC6KGE.js";import"./part-3JGV3J2G.js";export{o as Hits};
