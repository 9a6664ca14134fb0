import{a as o,b as r}from"./part-4LJOPXVW.js";import"./part-NBMELQVI.js";import"./part-EAURDCAZ.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as Voice,r as VoiceBar};
