import{a as o,b as r,c as m}from"./part-S2LBTXJ3.js";import"./part-R4V5XMMH.js";import"./part-PWGTP2WI.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
