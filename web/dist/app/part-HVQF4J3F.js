import{a as o,b as r}from"./part-MGBWDVM5.js";import"./part-GQ52GIBS.js";import"./part-R7RPXM5C.js";import"./part-KNYTQJ7Q.js";export{r as NamedEmoji,o as StickerPicture};
