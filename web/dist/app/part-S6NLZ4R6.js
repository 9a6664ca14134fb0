import{a as o,b as r}from"./part-E5Z22GOW.js";import"./part-CG7DAXEW.js";import"./part-ZYLANL5W.js";import"./part-G2DOYTGT.js";export{r as NamedEmoji,o as StickerPicture};
