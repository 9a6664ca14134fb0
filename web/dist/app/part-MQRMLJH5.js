import{a as o,b as r}from"./part-WCIR5KAE.js";import"./part-R3I4QOUR.js";import"./part-6KOGE4OJ.js";import"./part-IH73QBQY.js";export{r as NamedEmoji,o as StickerPicture};
