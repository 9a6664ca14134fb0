import{a as o}from"./part-NKWBOGD3.js";import"./part-GBLBAHTR.js";import"./part-Q7TD45F2.js";import"./part-4YC2SM3S.js";export{o as Hits};
