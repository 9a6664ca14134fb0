import{a as o}from"./part-YLLWDCPM.js";import"./part-QXRPEO5P.js";import"./part-JDCGW3RG.js";export{o as notebookOf};
