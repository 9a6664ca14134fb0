import{a as o,b as r}from"./part-ZKBYP737.js";import"./part-NBMELQVI.js";import"./part-VRHDEPBK.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as Voice,r as VoiceBar};
