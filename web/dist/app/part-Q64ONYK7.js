import{a as o,b as r}from"./part-IOHRGUIC.js";import"./part-NBMELQVI.js";import"./part-CWKM3XBY.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as Voice,r as VoiceBar};
