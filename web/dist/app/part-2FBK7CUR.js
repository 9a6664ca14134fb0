import{a as o,b as r}from"./part-5KWTAJ3J.js";import"./part-VF55WJLV.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{r as ExpiryDialog,o as PeriodChoice};
