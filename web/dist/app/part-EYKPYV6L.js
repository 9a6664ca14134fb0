import{a as o,b as r}from"./part-2JECUSKI.js";import"./part-HDI3K3J7.js";import"./part-EF2VIAHO.js";import"./part-U2VPRJIP.js";export{o as Report,r as ReportMessage};
