import{a as o,b as r}from"./part-T7R7CBP4.js";import"./part-4YC2SM3S.js";export{r as ExpiryDialog,o as PeriodChoice};
