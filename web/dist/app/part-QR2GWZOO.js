import{a as o}from"./part-GLPAWFFC.js";import"./part-PWGTP2WI.js";export{o as toggleMark};
