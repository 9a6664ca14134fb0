import{a as o}from"./part-3B27EN6S.js";import"./part-2DC3HAU6.js";export{o as toggleMark};
