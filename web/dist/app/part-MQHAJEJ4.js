import{a as o,b as r}from"./part-Z4CMHLOV.js";import"./part-NBMELQVI.js";import"./part-AQKEEF6O.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as Voice,r as VoiceBar};
