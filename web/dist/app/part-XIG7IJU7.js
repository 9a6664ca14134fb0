import{a as o,b as r,c as m}from"./part-NVCWRYI6.js";import"./part-QZNPKO6Y.js";import"./part-5RB7SNJA.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
