import{a as o,b as r}from"./part-CKHOVK4W.js";import"./part-NBMELQVI.js";import"./part-2T6PTDPS.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as Voice,r as VoiceBar};
