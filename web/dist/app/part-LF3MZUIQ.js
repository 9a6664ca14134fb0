import{a as o}from"./part-QXLRPJIK.js";import"./part-3WFCR23W.js";import"./part-2DC3HAU6.js";export{o as notebookOf};
