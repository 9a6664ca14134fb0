import{a as o,b as r}from"./part-4JAW7Z5I.js";import"./part-S2QFQGBR.js";import"./part-QXRPEO5P.js";import"./part-JDCGW3RG.js";export{r as NamedEmoji,o as StickerPicture};
