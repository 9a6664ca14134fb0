import{a as o}from"./part-4XQA336Z.js";import"./part-NUKVRRCK.js";export{o as toggleMark};
