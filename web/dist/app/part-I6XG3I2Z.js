import{a as o,b as r}from"./part-2UMKH3YZ.js";import"./part-OSG3UA7S.js";import"./part-GRI7XTMK.js";import"./part-AMMNDGXC.js";export{o as Report,r as ReportMessage};
