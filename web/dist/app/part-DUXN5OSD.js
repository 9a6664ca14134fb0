import{a as o}from"./part-VB2GFSQD.js";import"./part-6JGD56ZN.js";import"./part-MGTY7JVR.js";export{o as notebookOf};
