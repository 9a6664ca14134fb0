import{a as o,b as r}from"./part-323C4HRP.js";import"./part-T6ISPJBP.js";import"./part-5Y5IB3ZW.js";import"./part-PVFGOOTN.js";export{r as NamedEmoji,o as StickerPicture};
