import{a as o}from"./part-DCEKEPWH.js";import"./part-Q2XT2TZT.js";import"./part-2EZS3Y2G.js";import"./part-7IKEYLVH.js";import"./part-U2VPRJIP.js";export{o as Devices};
