import{a as o,b as r,c as m}from"./part-BFH7SFOC.js";import"./part-DVJUZ7RW.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
