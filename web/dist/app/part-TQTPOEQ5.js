import{a as o,b as r,c as m}from"./part-OK734G2L.js";import"./part-LU37TZM7.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
