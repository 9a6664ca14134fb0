import{a as o,b as r,c as m}from"./part-CXTS32MT.js";import"./part-MKE5CGXU.js";import"./part-ALEBXD2K.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
