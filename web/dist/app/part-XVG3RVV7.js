import{a as o}from"./part-S7ZXZSJO.js";import"./part-QNQRRNWR.js";import"./part-DMALRSD7.js";export{o as testCalls};
