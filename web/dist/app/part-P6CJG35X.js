import{a as o,b as r,c as m}from"./part-P7ZLWQS4.js";import"./part-DVVQFDN3.js";import"./part-NAKBXJVA.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
