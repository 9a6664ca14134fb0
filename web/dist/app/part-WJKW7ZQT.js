import{a as o}from"./part-WNZDIA4K.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as toggleMark};
