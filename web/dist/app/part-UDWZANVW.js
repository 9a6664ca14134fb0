import{a as o}from"./part-NY6KWSUA.js";import"./part-JYXU4E6J.js";import"./part-F6TKOEMA.js";export{o as testCalls};
