import{a as o,b as r}from"./part-C4LE72EQ.js";import"./part-L5YGGK2M.js";import"./part-TZPOWTS2.js";import"./part-3JGV3J2G.js";export{r as NamedEmoji,o as StickerPicture};
