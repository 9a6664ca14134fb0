import{a as o,b as r}from"./part-VPMAXVQX.js";import"./part-TDY7ZWIE.js";export{r as ExpiryDialog,o as PeriodChoice};
