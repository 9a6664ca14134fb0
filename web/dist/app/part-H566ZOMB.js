import{a as o,b as r,c as m}from"./part-2HICZM3Q.js";import"./part-3UXNR6LE.js";import"./part-2QUPG67L.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
