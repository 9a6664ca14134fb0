import{a as o}from"./part-CWOXRJZA.js";import"./part-OUJQ2UC4.js";import"./part-B3AMS7JK.js";export{o as notebookOf};
