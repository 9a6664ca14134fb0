import{a as o}from"./part-YJYT67MZ.js";import"./part-MZ3URJOT.js";import"./part-4YC2SM3S.js";export{o as notebookOf};
