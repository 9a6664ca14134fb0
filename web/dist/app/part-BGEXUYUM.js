import{a as o}from"./part-GFLWVTRJ.js";import"./part-HTR4DKHN.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as testCalls};
