import{a as o,b as r}from"./part-6KVKDWSQ.js";import"./part-NBMELQVI.js";import"./part-D6BLPRSI.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as Voice,r as VoiceBar};
