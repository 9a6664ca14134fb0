import{a as o,b as r}from"./part-P5YBLRYB.js";import"./part-NBMELQVI.js";import"./part-DQOA2CR5.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as Voice,r as VoiceBar};
