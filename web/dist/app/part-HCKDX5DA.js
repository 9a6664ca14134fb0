import{a as o,b as r}from"./part-L7LIGXHH.js";import"./part-ZA6ZJVKC.js";import"./part-UZRYAKI3.js";import"./part-XUJAFHVL.js";export{o as Report,r as ReportMessage};
