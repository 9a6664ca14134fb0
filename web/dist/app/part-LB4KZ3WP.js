import{a as o}from"./part-T2B5FPEY.js";import"./part-5RB7SNJA.js";export{o as toggleMark};
