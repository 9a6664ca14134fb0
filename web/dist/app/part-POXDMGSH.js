import{a as o,b as r}from"./part-F23RHYNI.js";import"./part-OIAP27GG.js";import"./part-2Q6IP6AY.js";import"./part-PWGTP2WI.js";export{r as NamedEmoji,o as StickerPicture};
