import{a as o,b as r}from"./part-KTF36RVK.js";import"./part-XBCGWRFV.js";import"./part-SMEDX22W.js";import"./part-6L5LYLWP.js";export{o as Report,r as ReportMessage};
