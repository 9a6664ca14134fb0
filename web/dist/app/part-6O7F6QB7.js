import{a as o,b as r}from"./part-QGOWRXWI.js";import"./part-M2MRDBX3.js";import"./part-UPQ2V4JH.js";import"./part-NE4FCR2K.js";export{o as Report,r as ReportMessage};
