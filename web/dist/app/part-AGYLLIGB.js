import{a as o,b as r}from"./part-SNSQRRCP.js";import"./part-WFJUODZU.js";import"./part-J2YDN7F7.js";import"./part-DELD2KH4.js";export{r as NamedEmoji,o as StickerPicture};
