import{a as o,b as r,c as m}from"./part-IAVRVFUY.js";import"./part-NGTLWYRI.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
