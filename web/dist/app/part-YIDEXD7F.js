import{a as o}from"./part-ZCDLJ3PZ.js";import"./part-2Q6IP6AY.js";import"./part-PWGTP2WI.js";export{o as notebookOf};
