import{a as o,b as r,c as m}from"./part-63BL6ISI.js";import"./part-KSIUK7OW.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
