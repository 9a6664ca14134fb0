import{a as o,b as r,c as m}from"./part-EVAIN3WM.js";import"./part-IAA6EBPW.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
