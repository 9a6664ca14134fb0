import{a as o,b as r}from"./part-JSBJ7TD2.js";import"./part-NBMELQVI.js";import"./part-ZIDLFAE6.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as Voice,r as VoiceBar};
