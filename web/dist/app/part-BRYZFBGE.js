import{a as o,b as r}from"./part-APDWRL5I.js";import"./part-NBMELQVI.js";import"./part-UNY5I3VM.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as Voice,r as VoiceBar};
