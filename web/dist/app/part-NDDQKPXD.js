import{a as o,b as r}from"./part-OJUTQQXE.js";import"./part-7BHDPV25.js";export{r as ExpiryDialog,o as PeriodChoice};
