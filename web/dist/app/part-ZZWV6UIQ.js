import{a as o}from"./part-MZHL5Z6F.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as toggleMark};
