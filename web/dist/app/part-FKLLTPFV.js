import{a as o,b as r}from"./part-YW6D77CK.js";import"./part-NBMELQVI.js";import"./part-OLUNS7WS.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as Voice,r as VoiceBar};
