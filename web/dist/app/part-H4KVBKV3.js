import{a as o}from"./part-HIDBCFOC.js";import"./part-KJDKCDD4.js";import"./part-KRTNZCMD.js";export{o as notebookOf};
