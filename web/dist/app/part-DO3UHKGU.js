import{a as o,b as r}from"./part-KXIQZY6Y.js";import"./part-2347UJSD.js";import"./part-FAP6WGHB.js";import"./part-7BHDPV25.js";export{r as NamedEmoji,o as StickerPicture};
