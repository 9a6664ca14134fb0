import{a as o,b as r,c as m}from"./part-WMIIQNMK.js";import"./part-3EKG7EXF.js";import"./part-V2W4T72U.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
