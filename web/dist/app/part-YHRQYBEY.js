import{a as o}from"./part-AEDLCZ25.js";import"./part-WNZORV7W.js";import"./part-QACPOZ5P.js";export{o as testCalls};
