import{a as o,b as r,c as m}from"./part-ISDORXSG.js";import"./part-XXAQELNW.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
