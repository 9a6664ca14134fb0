import{a as o,b as r}from"./part-WI2R7QK5.js";import"./part-OBIPXEFY.js";import"./part-EHHQMA6H.js";import"./part-Y5XWJ2LO.js";export{o as Report,r as ReportMessage};
