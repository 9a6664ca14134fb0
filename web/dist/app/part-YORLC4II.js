import{a as o}from"./part-4BB6MGOC.js";import"./part-3DCHXPRQ.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as testCalls};
