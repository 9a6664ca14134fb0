import{a as o,b as r,c as m}from"./part-54LQ74ZI.js";import"./part-6HXRF7WQ.js";import"./part-NUKVRRCK.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
