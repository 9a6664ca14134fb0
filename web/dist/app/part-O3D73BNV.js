import{a as o,b as r}from"./part-NYDOA6HP.js";import"./part-NBMELQVI.js";import"./part-C6ICEGOF.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as Voice,r as VoiceBar};
