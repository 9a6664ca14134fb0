import{a as o,b as r}from"./part-EJRONTXB.js";import"./part-KE6UFCCZ.js";import"./part-QB6NK56R.js";import"./part-LSMZJR3N.js";export{r as NamedEmoji,o as StickerPicture};
