import{a as o}from"./part-TVYZ72C4.js";import"./part-RLRNUHHX.js";import"./part-6YIWYBP7.js";export{o as testCalls};
