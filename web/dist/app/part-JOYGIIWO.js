import{a as o,b as r}from"./part-HR2ZO7QA.js";import"./part-NBMELQVI.js";import"./part-725U53MR.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as Voice,r as VoiceBar};
