import{a as o,b as r,c as m}from"./part-O2IEG2QZ.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as HOLDS,r as holdsIn,m as search};
