import{a as o,b as r}from"./part-QS7WHPTP.js";import"./part-KNU6MYE5.js";import"./part-Y3V6ODUG.js";import"./part-LSMZJR3N.js";export{o as Report,r as ReportMessage};
