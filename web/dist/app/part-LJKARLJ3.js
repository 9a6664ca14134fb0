import{a as o,b as r}from"./part-32ZP5FPY.js";import"./part-JPNEFXJV.js";import"./part-XERDOGTN.js";import"./part-7TDMUSDX.js";export{o as Report,r as ReportMessage};
