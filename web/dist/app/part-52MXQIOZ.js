import{a as o,b as r}from"./part-PCTJRTJV.js";import"./part-G2YDX7XM.js";import"./part-4DIDMZ3C.js";import"./part-AMMNDGXC.js";export{r as NamedEmoji,o as StickerPicture};
