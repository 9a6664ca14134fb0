import{a as o}from"./part-7ITGZPMH.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as toggleMark};
