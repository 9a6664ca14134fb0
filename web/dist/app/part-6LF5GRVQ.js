import{a as o,b as r,c as m}from"./part-QN6EBDWY.js";import"./part-AJSNRG53.js";import"./part-HCW7LGSX.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
