import{a as o}from"./part-NFEZYIRM.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as toggleMark};
