import{a as o,b as r,c as m}from"./part-MYSJMU3Q.js";import"./part-7Q4RWQV2.js";import"./part-7B2VB42W.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
