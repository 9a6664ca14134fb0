import{a as o,b as r,c as m}from"./part-I2BHIH3U.js";import"./part-K6PQ7ZSM.js";import"./part-DMALRSD7.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
