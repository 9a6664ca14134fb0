import{a as o,b as r,c as m}from"./part-7COYKF53.js";import"./part-FZCGM6IL.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
