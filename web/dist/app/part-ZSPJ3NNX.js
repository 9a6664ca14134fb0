import{a as o,b as r}from"./part-5MTN7RTM.js";import"./part-NBMELQVI.js";import"./part-HULOYBW2.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as Voice,r as VoiceBar};
