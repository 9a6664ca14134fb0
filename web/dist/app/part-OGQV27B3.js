import{a as o}from"./part-FVHXCUTK.js";import"./part-HCW7LGSX.js";export{o as toggleMark};
