import{a as o,b as r}from"./part-ZV7UUTIS.js";import"./part-NYERJPMJ.js";import"./part-IODRLFRW.js";import"./part-X6SBV6IQ.js";export{r as NamedEmoji,o as StickerPicture};
