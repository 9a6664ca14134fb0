import{a as o}from"./part-EEYZAXCC.js";import"./part-ECSCL7OL.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as testCalls};
