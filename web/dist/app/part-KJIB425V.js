import{a as o,b as r}from"./part-HT7NGQS5.js";import"./part-VWZBDED6.js";import"./part-UKACAWTI.js";import"./part-VQXOMQQE.js";export{o as Report,r as ReportMessage};
