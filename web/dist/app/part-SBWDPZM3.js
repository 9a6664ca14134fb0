import{a as o}from"./part-2IM2YTJQ.js";import"./part-JDCGW3RG.js";export{o as toggleMark};
