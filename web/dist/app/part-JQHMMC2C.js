import{a as o}from"./part-2767GHRI.js";import"./part-FJVGP4AR.js";import"./part-5M2HDUKO.js";import"./part-KNYTQJ7Q.js";export{o as Hits};
