import{a as o}from"./part-AWUAMX5J.js";import"./part-52MEBB2H.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as testCalls};
