import{a as o,b as r}from"./part-JJPDWXKX.js";import"./part-NBMELQVI.js";import"./part-EDGVA2XE.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as Voice,r as VoiceBar};
