import{a as o,b as r,c as m}from"./part-FWEUU6D5.js";import"./part-26SUYX4J.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
