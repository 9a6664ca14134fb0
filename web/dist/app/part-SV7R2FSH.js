import{a as o}from"./part-JUGXTDNL.js";import"./part-57FCTPHM.js";import"./part-Y5XWJ2LO.js";export{o as testCalls};
