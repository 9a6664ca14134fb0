import{a as o}from"./part-MGNECHSY.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as toggleMark};
