import{a as o,b as r,c as m}from"./part-4RVA6INM.js";import"./part-O7CGXEW4.js";import"./part-EXBL6LDN.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
