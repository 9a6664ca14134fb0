import{a as o}from"./part-ENKC7J2V.js";import"./part-7MFM7T2G.js";import"./part-UFQCH5TZ.js";import"./part-PVFGOOTN.js";export{o as Hits};
