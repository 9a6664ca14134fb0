import{a as o,b as r}from"./part-GE2WFD4U.js";import"./part-YX5QHGYC.js";import"./part-3WFCR23W.js";import"./part-2DC3HAU6.js";export{r as NamedEmoji,o as StickerPicture};
