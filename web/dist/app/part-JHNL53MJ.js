import{a as o,b as r}from"./part-DDNHGTUN.js";import"./part-TJ5HPNDX.js";import"./part-UN7AYK4O.js";import"./part-JDCGW3RG.js";export{o as Report,r as ReportMessage};
