import{a as o}from"./part-VKVRQINU.js";import"./part-IFOVTYFY.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as testCalls};
