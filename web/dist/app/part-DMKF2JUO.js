import{a as o,b as r,c as m}from"./part-CQYHVYBM.js";import"./part-6WLYJCBR.js";import"./part-ZTAI55UO.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
