import{a as o,b as r,c as m}from"./part-4H2CLRMU.js";import"./part-SQOK2XN5.js";import"./part-VQXOMQQE.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
