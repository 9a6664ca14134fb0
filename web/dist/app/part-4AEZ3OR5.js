import{a as o}from"./part-T5OVQREF.js";import"./part-MAFRAKFN.js";import"./part-IS74MAH7.js";export{o as testCalls};
