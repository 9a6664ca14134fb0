import{a as o}from"./part-5IDHMOX7.js";import"./part-OI7EI7VI.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as testCalls};
