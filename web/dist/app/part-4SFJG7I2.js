import{a as o,b as r,c as m}from"./part-EYWQ4C4V.js";import"./part-ZYE3CLEN.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
