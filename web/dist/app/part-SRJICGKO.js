import{a as o,b as r,c as m}from"./part-MGTQCXRV.js";import"./part-G6RHUZ5W.js";import"./part-7QA6ECQ6.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
