import{a as o,b as r,c as m}from"./part-22QWYFAL.js";import"./part-WCFQKDPT.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
