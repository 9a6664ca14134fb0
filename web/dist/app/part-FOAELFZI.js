import{a as o}from"./part-J2OMN6GL.js";import"./part-D2H4JV2L.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as testCalls};
