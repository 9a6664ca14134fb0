import{a as o,b as r}from"./part-4LD7JSGW.js";import"./part-ZIAQX3IO.js";import"./part-UHBQ7QNL.js";import"./part-Z2E3CB6L.js";export{o as Report,r as ReportMessage};
