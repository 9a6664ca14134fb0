import{a as o,b as r}from"./part-6APA65W2.js";import"./part-NBMELQVI.js";import"./part-FEPQPZLO.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as Voice,r as VoiceBar};
