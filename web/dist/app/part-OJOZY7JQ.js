import{a as o}from"./part-2IWOWBVA.js";import"./part-LSMZJR3N.js";export{o as toggleMark};
