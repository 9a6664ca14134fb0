import{a as o}from"./part-6PRLILSL.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as words};
