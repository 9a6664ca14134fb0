import{a as o}from"./part-TO6RMY5K.js";import"./part-MCQ6VGBF.js";import"./part-V2W4T72U.js";export{o as notebookOf};
