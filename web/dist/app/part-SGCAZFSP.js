import{a as o,b as r}from"./part-LCR7ELE6.js";import"./part-NBMELQVI.js";import"./part-WVQP6GT5.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as Voice,r as VoiceBar};
