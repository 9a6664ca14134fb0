import{a as o,b as r,c as m}from"./part-R4VNVWNS.js";import"./part-CZ25OKFE.js";import"./part-NE4FCR2K.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
