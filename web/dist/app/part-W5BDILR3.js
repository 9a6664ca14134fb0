import{a as o}from"./part-O4RYBX3B.js";import"./part-YDPSMWYQ.js";import"./part-N7ESXNLE.js";import"./part-U3ZDNFZ6.js";import"./part-IM2ODVSW.js";import"./part-GSG5M7MV.js";export{o as Forward};
