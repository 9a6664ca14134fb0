import{a as o,b as r,c as m}from"./part-NQEVVFOI.js";import"./part-VQ4AYZOP.js";import"./part-KRTNZCMD.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
