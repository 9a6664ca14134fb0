import{a as o,b as r,c as m}from"./part-BGG2NGZ5.js";import"./part-UXKUJNMB.js";import"./part-BZT4UAVQ.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
