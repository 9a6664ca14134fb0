import{a as o,b as r}from"./part-UMZHG75M.js";import"./part-ASWD7HDV.js";import"./part-GM6Y3OK6.js";import"./part-PWGTP2WI.js";export{o as Report,r as ReportMessage};
