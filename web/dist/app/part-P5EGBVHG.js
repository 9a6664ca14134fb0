import{a as o,b as r,c as m}from"./part-SO22NYSF.js";import"./part-XURWQ4HY.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
