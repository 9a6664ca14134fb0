import{a as o}from"./part-6XTQURMB.js";import"./part-664SVHKA.js";import"./part-6L5LYLWP.js";export{o as notebookOf};
