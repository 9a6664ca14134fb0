import{a as o,b as r}from"./part-NOLT7C65.js";import"./part-DQSVIP3T.js";import"./part-XOIJJLRA.js";import"./part-VYY3D5XM.js";export{r as NamedEmoji,o as StickerPicture};
