import{a as o}from"./part-R47PEJ7L.js";import"./part-HUMILC2R.js";import"./part-U2VPRJIP.js";export{o as testCalls};
