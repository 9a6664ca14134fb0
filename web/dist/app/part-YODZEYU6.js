import{a as o,b as r,c as m}from"./part-TK2SESUZ.js";import"./part-UD6N45QH.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
