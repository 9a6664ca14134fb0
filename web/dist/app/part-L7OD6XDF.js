import{a as o,b as r}from"./part-2ZC6MVA6.js";import"./part-2ATYLO73.js";import"./part-7ZSTOML2.js";import"./part-6SFCOIBB.js";export{r as NamedEmoji,o as StickerPicture};
