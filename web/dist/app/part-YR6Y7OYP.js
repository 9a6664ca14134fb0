import{a as o,b as r}from"./part-LGH5WQEI.js";import"./part-PUDTF3RR.js";import"./part-6JGD56ZN.js";import"./part-MGTY7JVR.js";export{r as NamedEmoji,o as StickerPicture};
