import{a as o,b as r,c as m}from"./part-TB4RXTKI.js";import"./part-AEKITH6V.js";import"./part-PVFGOOTN.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
