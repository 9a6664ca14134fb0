import{a as o,b as r,c as m}from"./part-JBSMTKLF.js";import"./part-5LOWOICT.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
