import{a as o,b as r,c as m}from"./part-PW5J6XAE.js";import"./part-SHETYRZT.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
