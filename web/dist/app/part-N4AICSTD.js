import{a as o}from"./part-NDYAYFAV.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as words};
