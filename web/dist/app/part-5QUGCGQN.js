import{a as o,b as r,c as m}from"./part-EKKJ2472.js";import"./part-4F3Z5C74.js";import"./part-B3AMS7JK.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
