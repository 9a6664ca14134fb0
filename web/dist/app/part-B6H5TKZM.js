import{a as o,b as r,c as m}from"./part-4B6E4HBV.js";import"./part-B57QXW7Y.js";import"./part-Z2E3CB6L.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
