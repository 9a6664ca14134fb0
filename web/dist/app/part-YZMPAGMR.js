import{a as o,b as r,c as m}from"./part-IW7BWL7Z.js";import"./part-3K7SHZG7.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
