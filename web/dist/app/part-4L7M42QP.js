import{a as o,b as r}from"./part-5S2JIDTD.js";import"./part-NI7KITI7.js";import"./part-LW3FYG6I.js";import"./part-BFRG5Z4T.js";export{r as NamedEmoji,o as StickerPicture};
