import{a as o,b as r,c as m}from"./part-KFIO4OQC.js";import"./part-HLDLGRKQ.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
