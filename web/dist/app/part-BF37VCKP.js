import{a as o,b as r,c as m}from"./part-AWD5U6WN.js";import"./part-T2CZ7PZR.js";import"./part-NXQ5OKCL.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
