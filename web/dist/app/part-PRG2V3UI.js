import{a as o,b as r}from"./part-LM6MK33D.js";import"./part-AIBQXFPO.js";import"./part-22DNNPAY.js";import"./part-NXQ5OKCL.js";export{r as NamedEmoji,o as StickerPicture};
