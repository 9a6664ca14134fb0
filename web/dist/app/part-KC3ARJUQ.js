import{a as o}from"./part-JPLDUABS.js";import"./part-NHDLJHLJ.js";import"./part-ALEBXD2K.js";export{o as testCalls};
