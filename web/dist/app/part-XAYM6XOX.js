import{a as o}from"./part-FVHFJCN4.js";import"./part-GSG5M7MV.js";export{o as toggleMark};
