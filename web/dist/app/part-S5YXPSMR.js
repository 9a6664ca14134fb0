import{a as o,b as r}from"./part-APEDBY4X.js";import"./part-KXLPKMUD.js";import"./part-TR34EMQZ.js";import"./part-ZTAI55UO.js";export{o as Report,r as ReportMessage};
