import{a as o,b as r}from"./part-PTP77XMI.js";import"./part-QORHJGLT.js";import"./part-664SVHKA.js";import"./part-6L5LYLWP.js";export{r as NamedEmoji,o as StickerPicture};
