import{a as o}from"./part-FZLWGCSP.js";import"./part-FAP6WGHB.js";import"./part-7BHDPV25.js";export{o as notebookOf};
