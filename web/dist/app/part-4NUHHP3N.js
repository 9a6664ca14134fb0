import{a as o,b as r}from"./part-HG3C4NNV.js";import"./part-NBMELQVI.js";import"./part-JHJ32FNO.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as Voice,r as VoiceBar};
