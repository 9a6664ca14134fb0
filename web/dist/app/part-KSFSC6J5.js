import{a as o,b as r}from"./part-6PQJCIDC.js";import"./part-AURCGCCI.js";import"./part-O5S5EZJ4.js";import"./part-KNYTQJ7Q.js";export{o as Report,r as ReportMessage};
