import{a as o,b as r,c as m}from"./part-CENYER24.js";import"./part-LU47QAO7.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
