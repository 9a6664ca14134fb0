import{a as o,b as r,c as m}from"./part-HF3ALTCQ.js";import"./part-WV3P6WVM.js";import"./part-4SOLH3L3.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
