import{a as o,b as r,c as m}from"./part-UBVHRPDG.js";import"./part-PB626DV2.js";import"./part-3ZUBZ5Q3.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
