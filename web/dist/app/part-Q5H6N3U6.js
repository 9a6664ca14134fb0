import{a as o}from"./part-SOVLRJGM.js";import"./part-M7QVFUNK.js";import"./part-VUORVZUD.js";export{o as notebookOf};
