import{a as o,b as r,c as m}from"./part-3A2ZWGOI.js";import"./part-KW4R3W5M.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
