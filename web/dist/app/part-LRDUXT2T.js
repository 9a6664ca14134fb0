import{a as o}from"./part-YBJBXFMP.js";import"./part-FHP7ZHT3.js";import"./part-HCW7LGSX.js";export{o as notebookOf};
