import{a as o,b as r,c as m}from"./part-NLRAGCZV.js";import"./part-54BVWXMJ.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
