import{a as o,b as r}from"./part-GLYWZPPK.js";import"./part-DO2SS5MI.js";import"./part-YAPK4POO.js";import"./part-PJWWQQZI.js";export{r as NamedEmoji,o as StickerPicture};
