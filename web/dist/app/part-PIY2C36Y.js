import{a as o}from"./part-SUHRCIPZ.js";import"./part-ESYNTJKR.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as testCalls};
