import{a as o,b as r}from"./part-HARGLW6L.js";import"./part-JJYPJUPP.js";import"./part-MCQ6VGBF.js";import"./part-V2W4T72U.js";export{r as NamedEmoji,o as StickerPicture};
