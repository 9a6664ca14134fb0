import{a as o}from"./part-6FQQT37X.js";import"./part-EF3D63MN.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as testCalls};
