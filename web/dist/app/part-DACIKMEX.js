import{a as o,b as r,c as m}from"./part-ZCOXES7F.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as parse,m as plain,r as starsToBold};
