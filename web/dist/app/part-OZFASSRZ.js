import{a as o,b as r,c as m}from"./part-QXZV4CT2.js";import"./part-GDSFUR5Z.js";import"./part-VUORVZUD.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
