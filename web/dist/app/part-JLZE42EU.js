import{a as o,b as r}from"./part-VOJTXHWM.js";import"./part-I2KE2LI3.js";import"./part-FZZCNQB5.js";import"./part-QACPOZ5P.js";export{o as Report,r as ReportMessage};
