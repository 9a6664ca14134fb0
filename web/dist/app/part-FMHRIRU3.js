import{a as o}from"./part-HGKZP3OI.js";import"./part-XOIJJLRA.js";import"./part-VYY3D5XM.js";export{o as notebookOf};
