import{a as o,b as r}from"./part-JJQGA7JG.js";import"./part-YC35ZZO2.js";import"./part-XKLY7TOA.js";import"./part-HSEWWJ2Z.js";export{o as Report,r as ReportMessage};
