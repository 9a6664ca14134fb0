import{a as o}from"./part-6H3LHSVZ.js";import"./part-QB6NK56R.js";import"./part-LSMZJR3N.js";export{o as notebookOf};
