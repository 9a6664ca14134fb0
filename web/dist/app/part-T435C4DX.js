import{a as o,b as r}from"./part-ZVKEPWEW.js";import"./part-NBMELQVI.js";import"./part-LJ7OGVX7.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as Voice,r as VoiceBar};
