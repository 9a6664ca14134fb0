import{a as o,b as r}from"./part-EXOVOLO6.js";import"./part-DTNCCEQA.js";import"./part-6KCJPV5L.js";import"./part-XUJAFHVL.js";export{r as NamedEmoji,o as StickerPicture};
