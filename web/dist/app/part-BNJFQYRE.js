import{a as o}from"./part-W45JEVPH.js";import"./part-VZCNU6Z7.js";import"./part-2QUPG67L.js";export{o as notebookOf};
