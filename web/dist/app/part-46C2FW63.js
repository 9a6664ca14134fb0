import{a as o,b as r}from"./part-733VUVM7.js";import"./part-F6TKOEMA.js";export{r as ExpiryDialog,o as PeriodChoice};
