import{a as o,b as r,c as m}from"./part-KTZQ7D2E.js";import"./part-6FF7VSCD.js";import"./part-7BHDPV25.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
