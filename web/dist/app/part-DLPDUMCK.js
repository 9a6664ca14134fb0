import{a as o}from"./part-C36FGQG5.js";import"./part-FZJDM3OE.js";import"./part-IKWB4ZXT.js";export{o as notebookOf};
