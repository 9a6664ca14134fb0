import{a as o,b as r}from"./part-FUOBMVEB.js";import"./part-5ZAME5EQ.js";import"./part-DX6VYUL2.js";import"./part-Z2E3CB6L.js";export{r as NamedEmoji,o as StickerPicture};
