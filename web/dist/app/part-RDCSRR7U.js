import{a as o,b as r,c as m}from"./part-ZJ74AMF4.js";import"./part-J5U3T3J2.js";import"./part-LSMZJR3N.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
