import{a as o,b as r,c as m}from"./part-FAAD4SEF.js";import"./part-M6RPOSJB.js";import"./part-IS74MAH7.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
