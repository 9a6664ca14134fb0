import{a as o}from"./part-CAUHFIGU.js";import"./part-LPSXYUGR.js";import"./part-EXBL6LDN.js";export{o as notebookOf};
