import{a as o,b as r}from"./part-2S4VX33Z.js";import"./part-NBMELQVI.js";import"./part-LY5KLCIA.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as Voice,r as VoiceBar};
