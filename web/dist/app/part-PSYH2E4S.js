import{a as o,b as r,c as m}from"./part-UKZCK3W3.js";import"./part-UQVFHB5J.js";import"./part-BFRG5Z4T.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
