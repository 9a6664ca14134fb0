import{a as o,b as r}from"./part-QVQGGK4N.js";import"./part-NBMELQVI.js";import"./part-V3TBHPUS.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as Voice,r as VoiceBar};
