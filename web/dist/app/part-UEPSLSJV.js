import{a as o}from"./part-B7LD3ZLX.js";import"./part-IM2ODVSW.js";import"./part-GSG5M7MV.js";export{o as notebookOf};
