import{a as o,b as r}from"./part-PDNHAC2Q.js";import"./part-6SFCOIBB.js";export{r as ExpiryDialog,o as PeriodChoice};
