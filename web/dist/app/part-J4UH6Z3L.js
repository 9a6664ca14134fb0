import{a as o}from"./part-IKTNR3BG.js";import"./part-AAIEQQMN.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as testCalls};
