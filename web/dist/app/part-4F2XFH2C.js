import{a as o,b as r}from"./part-ESDM5Z6G.js";import"./part-OHG2VLUB.js";import"./part-GWWBES6S.js";import"./part-NUKVRRCK.js";export{r as NamedEmoji,o as StickerPicture};
