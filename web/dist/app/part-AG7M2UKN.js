import{a as o}from"./part-RSJF57IZ.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as toggleMark};
