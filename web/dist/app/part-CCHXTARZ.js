import{a as o,b as r,c as m}from"./part-GUJSDYEZ.js";import"./part-BXLJS5OF.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
