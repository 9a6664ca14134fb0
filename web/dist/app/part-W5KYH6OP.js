import{a as o,b as r}from"./part-VEJDOTJS.js";import"./part-NBMELQVI.js";import"./part-Y5QLIIGS.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as Voice,r as VoiceBar};
