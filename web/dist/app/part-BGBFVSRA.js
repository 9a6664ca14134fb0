import{a as o}from"./part-D3EQFBTN.js";import"./part-5O3Z7BEF.js";import"./part-5RB7SNJA.js";export{o as testCalls};
