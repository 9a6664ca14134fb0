import{a as o}from"./part-A4TT6LED.js";import"./part-3OLOJYU5.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as testCalls};
