import{a as o,b as r}from"./part-BRECCJBJ.js";import"./part-NBMELQVI.js";import"./part-2QJ3TKPC.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as Voice,r as VoiceBar};
