import{a as o,b as r,c as m}from"./part-NGAYTSPK.js";import"./part-PQRYO66P.js";import"./part-MGTY7JVR.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
