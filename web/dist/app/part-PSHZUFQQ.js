import{a as o,b as r}from"./part-YDAQRHR5.js";import"./part-A73Q4SCT.js";import"./part-3EW7PMKI.js";import"./part-PJWWQQZI.js";export{o as Report,r as ReportMessage};
