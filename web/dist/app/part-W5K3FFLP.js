import{a as o,b as r,c as m}from"./part-ETZSDESC.js";import"./part-VEL5QCDV.js";import"./part-6L5LYLWP.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
