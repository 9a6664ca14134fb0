import{a as o,b as r,c as m}from"./part-VEVCFI2G.js";import"./part-PJWWQQZI.js";export{o as parse,m as plain,r as starsToBold};
