import{a as o}from"./part-WH62Z2GG.js";import"./part-T6CKVLVF.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as testCalls};
