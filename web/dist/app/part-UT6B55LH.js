import{a as o,b as r,c as m}from"./part-VTN32LHQ.js";import"./part-2STG2P2D.js";import"./part-G2DOYTGT.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
