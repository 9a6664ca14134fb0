import{a as o,b as r,c as m}from"./part-NVHE7ON5.js";import"./part-UR4DW5J2.js";import"./part-6YIWYBP7.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
