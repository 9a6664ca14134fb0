import{a as o,b as r,c as m}from"./part-GKTGTOZ5.js";import"./part-6RNXRZCH.js";import"./part-DELD2KH4.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
