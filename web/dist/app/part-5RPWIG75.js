import{a as o,b as r}from"./part-5NGVTUBH.js";import"./part-7CE26OVR.js";import"./part-WKAXJJWK.js";import"./part-7B2VB42W.js";export{r as NamedEmoji,o as StickerPicture};
