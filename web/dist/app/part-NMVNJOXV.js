import{a as o}from"./part-CVCRVQVF.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as toggleMark};
