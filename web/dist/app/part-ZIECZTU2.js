import{a as o}from"./part-RNLZK3L7.js";import"./part-5DBPJGSV.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as testCalls};
