import{a as o}from"./part-GN37NIHS.js";import"./part-JUNHEEJN.js";import"./part-B52IB6VL.js";export{o as testCalls};
