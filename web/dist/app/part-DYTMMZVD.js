import{a as o}from"./part-Z66K4JXE.js";import"./part-A4GA6FKD.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as testCalls};
