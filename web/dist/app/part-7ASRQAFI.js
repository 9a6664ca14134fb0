import{a as o,b as r,c as m}from"./part-BAJ35TYK.js";import"./part-MFS3PV4F.js";import"./part-GSG5M7MV.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
