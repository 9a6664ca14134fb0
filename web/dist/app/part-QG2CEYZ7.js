import{a as o,b as r}from"./part-Q7WAD4VH.js";import"./part-RYOIWQYI.js";import"./part-WLJRQYQX.js";import"./part-DMALRSD7.js";export{o as Report,r as ReportMessage};
