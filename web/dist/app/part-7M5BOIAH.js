import{a as o}from"./part-UB6SA7NZ.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as words};
