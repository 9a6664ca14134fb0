import{a as o,b as r}from"./part-UF2CVGUS.js";import"./part-NBMELQVI.js";import"./part-BVUOPOXW.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as Voice,r as VoiceBar};
