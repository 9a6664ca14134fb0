import{a as o,b as r,c as m}from"./part-2HTTEWET.js";import"./part-IJLRKDW3.js";import"./part-HSEWWJ2Z.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
