import{a as o,b as r}from"./part-3O7XACZQ.js";import"./part-NBMELQVI.js";import"./part-MWUGPN5R.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as Voice,r as VoiceBar};
