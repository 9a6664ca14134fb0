import{a as o}from"./part-7LGHHXAA.js";import"./part-PJWWQQZI.js";export{o as toggleMark};
