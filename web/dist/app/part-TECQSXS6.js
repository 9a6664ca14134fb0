import{a as o,b as r,c as m}from"./part-PXOBUJQI.js";import"./part-GEJRZR3B.js";import"./part-2DC3HAU6.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
