import{a as o}from"./part-YNREX44I.js";import"./part-LW3FYG6I.js";import"./part-BFRG5Z4T.js";export{o as notebookOf};
