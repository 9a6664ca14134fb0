import{a as o,b as r,c as m}from"./part-LT6BEIHB.js";import"./part-EWZ7UWBI.js";import"./part-JDCGW3RG.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
