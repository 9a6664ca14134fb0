import{a as o,b as r,c as m}from"./part-U6PNOVRM.js";import"./part-3E6DOC5O.js";import"./part-7TDMUSDX.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
