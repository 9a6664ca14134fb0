import{a as o}from"./part-FK772WCD.js";import"./part-YQMYUGN6.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as testCalls};
