import{a as o,b as r}from"./part-3P2QUS7U.js";import"./part-HW3OJ4CW.js";import"./part-3TUMWLU5.js";import"./part-F6TKOEMA.js";export{o as Report,r as ReportMessage};
