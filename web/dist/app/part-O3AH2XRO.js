import{a as o,b as r,c as m}from"./part-UEVUO6TF.js";import"./part-MMUQ6W3V.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
