import{a as o}from"./part-XSFRZJJW.js";import"./part-4DIDMZ3C.js";import"./part-AMMNDGXC.js";export{o as notebookOf};
