import{a as o,b as r}from"./part-ABKGYQOG.js";import"./part-NBMELQVI.js";import"./part-XCJGLTNR.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as Voice,r as VoiceBar};
