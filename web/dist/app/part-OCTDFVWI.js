import{a as o,b as r}from"./part-LVYKKZBK.js";import"./part-G4JWJ7ZS.js";import"./part-XMI6T3ZN.js";import"./part-NUKVRRCK.js";export{o as Report,r as ReportMessage};
