import{a as o,b as r}from"./part-RUBOYST2.js";import"./part-DELD2KH4.js";export{r as ExpiryDialog,o as PeriodChoice};
