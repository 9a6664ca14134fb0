import{a as o,b as r,c as m}from"./part-BBXZINCJ.js";import"./part-AGYRA4Y3.js";import"./part-4YC2SM3S.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
