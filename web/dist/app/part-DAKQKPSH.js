import{a as o,b as r}from"./part-CRKIXCF5.js";import"./part-NBMELQVI.js";import"./part-QP4TOWIM.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as Voice,r as VoiceBar};
