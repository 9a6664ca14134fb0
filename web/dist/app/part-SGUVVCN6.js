import{a as o}from"./part-PM37XHT5.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as words};
