import{a as o,b as r}from"./part-PDTGZZBG.js";import"./part-32Z47PBC.js";import"./part-OUJQ2UC4.js";import"./part-B3AMS7JK.js";export{r as NamedEmoji,o as StickerPicture};
