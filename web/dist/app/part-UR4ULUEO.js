import{a as o,b as r,c as m}from"./part-U2SH7EPT.js";import"./part-L5BWHQMC.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
