import{a as o}from"./part-PZ6STIPS.js";import"./part-4XGQJGOI.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as testCalls};
