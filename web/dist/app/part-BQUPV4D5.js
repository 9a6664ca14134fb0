import{a as o}from"./part-TQ2627XL.js";import"./part-YAPK4POO.js";import"./part-PJWWQQZI.js";export{o as notebookOf};
