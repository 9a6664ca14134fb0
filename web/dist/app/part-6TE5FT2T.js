import{a as o,b as r}from"./part-NAIDFKXT.js";import"./part-F2ZM62RI.js";import"./part-MZ3URJOT.js";import"./part-4YC2SM3S.js";export{r as NamedEmoji,o as StickerPicture};
