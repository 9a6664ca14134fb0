import{a as o}from"./part-CKMQSQXB.js";import"./part-6KCJPV5L.js";import"./part-XUJAFHVL.js";export{o as notebookOf};
