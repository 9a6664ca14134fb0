import{a as o,b as r}from"./part-HKQIAHH2.js";import"./part-NBMELQVI.js";import"./part-JVBSH3KR.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as Voice,r as VoiceBar};
