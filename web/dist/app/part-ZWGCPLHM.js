import{a as o,b as r}from"./part-S27XVXLG.js";import"./part-NBMELQVI.js";import"./part-HFYHNQQG.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as Voice,r as VoiceBar};
