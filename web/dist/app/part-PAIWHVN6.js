import{a as o}from"./part-WTWECH64.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as toggleMark};
