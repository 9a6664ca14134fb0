import{a as o,b as r}from"./part-Z4PV7YV2.js";import"./part-LSMZJR3N.js";export{r as ExpiryDialog,o as PeriodChoice};
