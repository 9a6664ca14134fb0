import{a as o,b as r,c as m}from"./part-UCRWTO6S.js";import"./part-LYIZJ2HY.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
