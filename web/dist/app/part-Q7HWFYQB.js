import{a as o,b as r,c as m}from"./part-K7JNCIAO.js";import"./part-4BRGQJHO.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
