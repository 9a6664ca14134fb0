import{a as o,b as r}from"./part-7YYRN3UG.js";import"./part-NBMELQVI.js";import"./part-VXMWM6IA.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as Voice,r as VoiceBar};
