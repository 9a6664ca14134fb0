import{a as o}from"./part-MS23YPNQ.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as words};
