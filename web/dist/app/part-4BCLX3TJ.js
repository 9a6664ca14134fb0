import{a as o}from"./part-MJO5MGFF.js";import"./part-DX6VYUL2.js";import"./part-Z2E3CB6L.js";export{o as notebookOf};
