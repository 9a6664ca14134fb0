import{a as o,b as r,c as m}from"./part-4I7RONOL.js";import"./part-2AFSMGIC.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
