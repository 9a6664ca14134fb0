import{a as o,b as r}from"./part-VXKLZKHW.js";import"./part-UXUPWY7F.js";import"./part-KJDKCDD4.js";import"./part-KRTNZCMD.js";export{r as NamedEmoji,o as StickerPicture};
