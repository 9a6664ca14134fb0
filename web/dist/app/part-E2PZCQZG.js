import{a as o,b as r}from"./part-QQIS4S7S.js";import"./part-QPTBBMK6.js";import"./part-BUFE3QD7.js";import"./part-2QUPG67L.js";export{o as Report,r as ReportMessage};
