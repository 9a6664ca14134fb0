import{a as o,b as r}from"./part-JD6RLPYW.js";import"./part-NBMELQVI.js";import"./part-5WYNJ7ZV.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as Voice,r as VoiceBar};
