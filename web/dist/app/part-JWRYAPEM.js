import{a as o,b as r}from"./part-T3XLYCJZ.js";import"./part-NBMELQVI.js";import"./part-GCML7QV7.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as Voice,r as VoiceBar};
