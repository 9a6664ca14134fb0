import{a as o,b as r,c as m}from"./part-7XM4B6PG.js";import"./part-BV2KMC5C.js";import"./part-B52IB6VL.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
