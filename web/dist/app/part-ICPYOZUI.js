import{a as o,b as r,c as m}from"./part-Y2ULXSAC.js";import"./part-JVLMRS5S.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
