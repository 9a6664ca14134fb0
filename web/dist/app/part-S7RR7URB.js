import{a as o}from"./part-7JYPKJVC.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as toggleMark};
