import{a as o}from"./part-MAY6PEZT.js";import"./part-IODRLFRW.js";import"./part-X6SBV6IQ.js";export{o as notebookOf};
