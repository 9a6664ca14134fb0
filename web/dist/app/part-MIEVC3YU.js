import{a as o,b as r,c as m}from"./part-W6LJYXC5.js";import"./part-GAJSQ6R5.js";import"./part-AMMNDGXC.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
