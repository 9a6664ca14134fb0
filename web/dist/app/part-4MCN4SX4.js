import{a as o,b as r}from"./part-HBOFCHXZ.js";import"./part-YSDESAOO.js";import"./part-FZJDM3OE.js";import"./part-IKWB4ZXT.js";export{r as NamedEmoji,o as StickerPicture};
