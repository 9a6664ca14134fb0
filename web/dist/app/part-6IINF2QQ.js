import{a as o,b as r,c as m}from"./part-347C6UV6.js";import"./part-W2GDBGI7.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
