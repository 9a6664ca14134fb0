import{a as o,b as r,c as m}from"./part-IGWBUAEB.js";import"./part-YYKAX3P6.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
