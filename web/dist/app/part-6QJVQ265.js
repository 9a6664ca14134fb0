import{a as o,b as r}from"./part-O62HUHMQ.js";import"./part-IN6KZIKV.js";import"./part-VZCNU6Z7.js";import"./part-2QUPG67L.js";export{r as NamedEmoji,o as StickerPicture};
