import{a as o,b as r}from"./part-6GPDGRGQ.js";import"./part-6L5LYLWP.js";export{r as ExpiryDialog,o as PeriodChoice};
