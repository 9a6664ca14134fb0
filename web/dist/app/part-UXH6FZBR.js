import{a as o}from"./part-5DLYCH53.js";import"./part-5Y5IB3ZW.js";import"./part-PVFGOOTN.js";export{o as notebookOf};
