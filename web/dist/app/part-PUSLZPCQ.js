import{a as o}from"./part-HCZ7QNPJ.js";import"./part-C63WKQ3N.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as testCalls};
