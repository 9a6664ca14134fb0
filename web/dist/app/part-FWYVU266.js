import{a as o,b as r,c as m}from"./part-U56QJZHQ.js";import"./part-L7CAZMSJ.js";import"./part-6SFCOIBB.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
