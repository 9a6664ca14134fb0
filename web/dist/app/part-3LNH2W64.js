import{a as o,b as r}from"./part-36MEFD4N.js";import"./part-NBMELQVI.js";import"./part-F6DHWA3B.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as Voice,r as VoiceBar};
