import{a as o}from"./part-NDAUT2SP.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as words};
