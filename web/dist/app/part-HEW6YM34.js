import{a as o,b as r,c as m}from"./part-KUFFLOXO.js";import"./part-TROFD7IE.js";import"./part-QACPOZ5P.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
