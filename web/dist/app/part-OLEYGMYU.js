import{a as o}from"./part-EZXYZLPJ.js";import"./part-LFXPOXYU.js";import"./part-7TDMUSDX.js";export{o as testCalls};
