import{a as o,b as r}from"./part-ZIT4PVJS.js";import"./part-CWM7BBNS.js";import"./part-M7QVFUNK.js";import"./part-VUORVZUD.js";export{r as NamedEmoji,o as StickerPicture};
