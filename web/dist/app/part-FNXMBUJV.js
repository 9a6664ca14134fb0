import{a as o,b as r}from"./part-Y4QFKCGO.js";import"./part-7BDEGW5Y.js";import"./part-LPSXYUGR.js";import"./part-EXBL6LDN.js";export{r as NamedEmoji,o as StickerPicture};
