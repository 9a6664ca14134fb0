import{a as o,b as r}from"./part-42GFCHA3.js";import"./part-NUKVRRCK.js";export{r as ExpiryDialog,o as PeriodChoice};
