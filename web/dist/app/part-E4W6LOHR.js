import{a as o}from"./part-U7UKSLWB.js";import"./part-TZPOWTS2.js";import"./part-3JGV3J2G.js";export{o as notebookOf};
