import{a as o}from"./part-66WUACGW.js";import"./part-QACPOZ5P.js";export{o as toggleMark};
