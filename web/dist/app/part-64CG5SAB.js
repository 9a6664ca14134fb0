import{a as o,b as r,c as m}from"./part-5INLS3X6.js";import"./part-ULME6TXN.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
