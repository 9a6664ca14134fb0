import{a as o}from"./part-KBBHKWXF.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as words};
