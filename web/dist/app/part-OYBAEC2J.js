import{a as o,b as r}from"./part-ZEHKYEGN.js";import"./part-6X56D4CY.js";import"./part-G5TQDNEY.js";import"./part-7QA6ECQ6.js";export{o as Report,r as ReportMessage};
