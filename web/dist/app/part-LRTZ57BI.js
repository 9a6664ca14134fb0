import{a as o,b as r}from"./part-KVNGOGEK.js";import"./part-U3ZDNFZ6.js";import"./part-IM2ODVSW.js";import"./part-GSG5M7MV.js";export{r as NamedEmoji,o as StickerPicture};
