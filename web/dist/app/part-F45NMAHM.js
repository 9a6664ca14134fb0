import{a as o,b as r}from"./part-WF7RGBK4.js";import"./part-5QORW6ZL.js";import"./part-ZMFIZKPM.js";import"./part-4SOLH3L3.js";export{o as Report,r as ReportMessage};
