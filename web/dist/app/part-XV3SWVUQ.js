import{a as o,b as r}from"./part-NAIIJJBY.js";import"./part-35C7LXO4.js";import"./part-CAIZIMLY.js";import"./part-VUORVZUD.js";export{o as Report,r as ReportMessage};
