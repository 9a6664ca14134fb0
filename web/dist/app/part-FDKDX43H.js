import{a as o}from"./part-YSQ4KJK4.js";import"./part-WKAXJJWK.js";import"./part-7B2VB42W.js";export{o as notebookOf};
