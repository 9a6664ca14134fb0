import{a as o,b as r}from"./part-OFZD375M.js";import"./part-NBMELQVI.js";import"./part-CZX7MIT4.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as Voice,r as VoiceBar};
