import{a as o,b as r,c as m}from"./part-NJHOHEX2.js";import"./part-FFZXSAAJ.js";import"./part-3JGV3J2G.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
