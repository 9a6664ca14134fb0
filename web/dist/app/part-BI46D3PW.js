import{a as o,b as r,c as m}from"./part-KNXGSZI6.js";import"./part-NLHOM7TI.js";import"./part-F6TKOEMA.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
