import{a as o}from"./part-MNRPAP4U.js";import"./part-ZEJNDIA6.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as testCalls};
