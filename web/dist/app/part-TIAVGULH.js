import{a as o,b as r}from"./part-KA4VFOEE.js";import"./part-6K25F4PZ.js";import"./part-UX75WO52.js";import"./part-2DC3HAU6.js";export{o as Report,r as ReportMessage};
