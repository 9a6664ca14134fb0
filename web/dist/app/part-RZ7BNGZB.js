import{a as o,b as r}from"./part-LOLTWXIP.js";import"./part-Z2E3CB6L.js";export{r as ExpiryDialog,o as PeriodChoice};
