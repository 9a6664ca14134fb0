import{a as o,b as r,c as m}from"./part-BCITCX4F.js";import"./part-RQATTOBX.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
