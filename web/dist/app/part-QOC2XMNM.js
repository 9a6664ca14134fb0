import{a as o,b as r,c as m}from"./part-2CAULP6O.js";import"./part-2NTFBYD3.js";import"./part-U2VPRJIP.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
