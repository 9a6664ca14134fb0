import{a as o,b as r,c as m}from"./part-QPFAHYSW.js";import"./part-OD32G633.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
