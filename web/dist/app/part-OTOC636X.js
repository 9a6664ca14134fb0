import{a as o,b as r}from"./part-QQTMHU76.js";import"./part-NBMELQVI.js";import"./part-344YPTDR.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as Voice,r as VoiceBar};
