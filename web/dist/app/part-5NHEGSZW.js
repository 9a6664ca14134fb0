import{a as o}from"./part-6FESKK4J.js";import"./part-GWWBES6S.js";import"./part-NUKVRRCK.js";export{o as notebookOf};
