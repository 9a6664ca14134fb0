import{a as o,b as r,c as m}from"./part-RA4E3WQX.js";import"./part-OOWEJ6VY.js";import"./part-KNYTQJ7Q.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
