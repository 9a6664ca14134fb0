import{a as o,b as r}from"./part-YJYNPTHH.js";import"./part-NBMELQVI.js";import"./part-N5VCCGCS.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as Voice,r as VoiceBar};
