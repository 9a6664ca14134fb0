import{a as o}from"./part-ONCDLGHA.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as toggleMark};
