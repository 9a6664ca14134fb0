import{a as o}from"./part-TDWYF4DW.js";import"./part-5POO67BW.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as testCalls};
