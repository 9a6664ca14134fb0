import{a as o,b as r}from"./part-CQRK6R2O.js";import"./part-2DC3HAU6.js";export{r as ExpiryDialog,o as PeriodChoice};
