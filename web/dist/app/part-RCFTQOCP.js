import{a as o,b as r}from"./part-JLTUZ5JZ.js";import"./part-CWSZGAEW.js";import"./part-MDL3LCQT.js";import"./part-6SFCOIBB.js";export{o as Report,r as ReportMessage};
