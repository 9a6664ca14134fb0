import{a as o,b as r,c as m}from"./part-VSHUKCKT.js";import"./part-XYLC4JJL.js";import"./part-X6SBV6IQ.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
