import{a as o,b as r}from"./part-QI6GSGA5.js";import"./part-WGBGY653.js";import"./part-G4B62LPN.js";import"./part-7BHDPV25.js";export{o as Report,r as ReportMessage};
