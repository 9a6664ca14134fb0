import{a as o,b as r,c as m}from"./part-N2XWKD7C.js";import"./part-7UCXPM6K.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
