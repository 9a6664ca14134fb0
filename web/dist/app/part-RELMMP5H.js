import{a as o}from"./part-JUVT6OOA.js";import"./part-LZCKOWJF.js";import"./part-3ZUBZ5Q3.js";export{o as testCalls};
