import{a as o,b as r}from"./part-IZW2AHYC.js";import"./part-F2G2PAR7.js";import"./part-XWVUXZFV.js";import"./part-6YIWYBP7.js";export{o as Report,r as ReportMessage};
