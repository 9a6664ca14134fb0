import{a as o,b as r}from"./part-PK6C6WPU.js";import"./part-NBMELQVI.js";import"./part-4DNFWMXR.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as Voice,r as VoiceBar};
