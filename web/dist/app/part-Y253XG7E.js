import{a as o,b as r}from"./part-FWHVQU7C.js";import"./part-NBMELQVI.js";import"./part-4L7GXEQ6.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as Voice,r as VoiceBar};
