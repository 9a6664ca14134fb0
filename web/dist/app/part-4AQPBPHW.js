import{a as o,b as r,c as m}from"./part-2DPG2635.js";import"./part-ZBZX3F34.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
