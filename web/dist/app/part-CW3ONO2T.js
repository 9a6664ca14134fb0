import{a as o}from"./part-MUFKRPT5.js";import"./part-IJT4GIZ6.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as testCalls};
