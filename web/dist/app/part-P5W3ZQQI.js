import{a as o,b as r,c as m}from"./part-VZ2JGCLE.js";import"./part-RE3B4A7L.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
