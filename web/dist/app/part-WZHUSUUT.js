import{a as o}from"./part-IJA5XV34.js";import"./part-EG6NZ5QF.js";import"./part-TXFTVMWB.js";import"./part-2QUPG67L.js";export{o as Hits};
