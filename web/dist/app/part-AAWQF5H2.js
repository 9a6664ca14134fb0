import{a as o,b as r,c as m}from"./part-DHZPJGYX.js";import"./part-CM2QCC7N.js";import"./part-IKWB4ZXT.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
