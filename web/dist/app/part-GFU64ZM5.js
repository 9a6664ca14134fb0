import{a as o,b as r,c as m}from"./part-YPPKMOY5.js";import"./part-742SYPSH.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
