import{a as o}from"./part-XRRSPGJU.js";import"./part-B5GLDLLO.js";import"./part-HSEWWJ2Z.js";export{o as testCalls};
