import{a as o,b as r}from"./part-3FW7RIBS.js";import"./part-6O2Q7EKE.js";import"./part-YOV7NS6G.js";import"./part-DELD2KH4.js";export{o as Report,r as ReportMessage};
