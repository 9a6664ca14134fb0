import{a as o,b as r}from"./part-BD3NNYJ7.js";import"./part-NBMELQVI.js";import"./part-ABNDZKVB.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as Voice,r as VoiceBar};
