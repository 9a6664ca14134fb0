import{a as o,b as r}from"./part-E4NVY2HI.js";import"./part-NBMELQVI.js";import"./part-VF55WJLV.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as Voice,r as VoiceBar};
