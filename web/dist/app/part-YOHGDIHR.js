import{a as o}from"./part-WRLZKS64.js";import"./part-MMIXZYAR.js";import"./part-PCWFBTUY.js";import"./part-MGTY7JVR.js";export{o as Hits};
