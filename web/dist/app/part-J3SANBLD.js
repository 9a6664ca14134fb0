import{a as o}from"./part-MWUCHZDS.js";import"./part-7QA6ECQ6.js";export{o as toggleMark};
