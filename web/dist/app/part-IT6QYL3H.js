import{a as o,b as r,c as m}from"./part-BJUTU4TE.js";import"./part-ELN4QRK7.js";import"./part-Y5XWJ2LO.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
