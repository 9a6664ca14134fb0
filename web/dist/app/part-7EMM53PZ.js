import{a as o,b as r,c as m}from"./part-DHKYCEJC.js";import"./part-D3HPBMXR.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
