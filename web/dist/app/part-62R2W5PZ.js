import{a as o}from"./part-2NROEWFN.js";import"./part-PVFGOOTN.js";export{o as toggleMark};
