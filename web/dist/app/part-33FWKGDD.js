import{a as o,b as r,c as m}from"./part-3DVJNUVY.js";import"./part-NZQOSDT3.js";import"./part-VYY3D5XM.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
