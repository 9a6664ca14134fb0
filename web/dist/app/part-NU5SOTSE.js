import{a as o}from"./part-ZCI3MDRT.js";import"./part-KFKWN2QT.js";import"./part-BZT4UAVQ.js";export{o as testCalls};
