import{a as o,b as r,c as m}from"./part-Z6DK3EPD.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as HOLDS,r as holdsIn,m as search};
