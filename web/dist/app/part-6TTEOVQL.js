import{a as o,b as r}from"./part-CCJT3M3Q.js";import"./part-KNYTQJ7Q.js";export{r as ExpiryDialog,o as PeriodChoice};
