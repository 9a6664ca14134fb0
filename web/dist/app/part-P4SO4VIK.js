import{a as o,b as r}from"./part-RR23RVYX.js";import"./part-NBMELQVI.js";import"./part-SOTPBXQ6.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as Voice,r as VoiceBar};
