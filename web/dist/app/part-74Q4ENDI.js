import{a as o,b as r}from"./part-OEJMBUAK.js";import"./part-NBMELQVI.js";import"./part-TTTYYLBB.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as Voice,r as VoiceBar};
