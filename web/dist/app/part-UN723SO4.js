import{a as o}from"./part-U2GP4UGL.js";import"./part-RKGZDR7C.js";import"./part-WYMEJALS.js";import"./part-IN6KZIKV.js";import"./part-VZCNU6Z7.js";import"./part-2QUPG67L.js";export{o as Forward};
