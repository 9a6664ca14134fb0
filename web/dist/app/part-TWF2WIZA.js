import{a as o,b as r,c as m}from"./part-CTJWWVGN.js";import"./part-4LNWRQW6.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
