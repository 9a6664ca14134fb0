import{a as o,b as r}from"./part-6GHXEUJT.js";import"./part-NBMELQVI.js";import"./part-IPKPXCSJ.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as Voice,r as VoiceBar};
