import{a as o,b as r}from"./part-EUK6TNVF.js";import"./part-VQXOMQQE.js";export{r as ExpiryDialog,o as PeriodChoice};
