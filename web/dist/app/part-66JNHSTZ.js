import{a as o}from"./part-SZPOEF6O.js";import"./part-C4KFUHJ7.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as testCalls};
