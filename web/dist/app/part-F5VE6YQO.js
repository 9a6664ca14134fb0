import{a as o}from"./part-ADRM5AYA.js";import"./part-7ZSTOML2.js";import"./part-6SFCOIBB.js";export{o as notebookOf};
