import{a as o}from"./part-RCU3ARAX.js";import"./part-ZYLANL5W.js";import"./part-G2DOYTGT.js";export{o as notebookOf};
