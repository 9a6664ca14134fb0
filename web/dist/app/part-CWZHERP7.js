import{a as o,b as r}from"./part-A3TH6GA3.js";import"./part-XVISTEZT.js";import"./part-GCML7QV7.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as QrCode,r as QrDialog};
