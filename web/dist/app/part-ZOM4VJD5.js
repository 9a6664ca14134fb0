import{a as o,b as r}from"./part-7UWZNW74.js";import"./part-LBDTUOWU.js";import"./part-FHP7ZHT3.js";import"./part-HCW7LGSX.js";export{r as NamedEmoji,o as StickerPicture};
