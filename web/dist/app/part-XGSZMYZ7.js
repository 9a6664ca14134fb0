import{a as o,b as r}from"./part-KCC6JDEL.js";import"./part-JDCGW3RG.js";export{r as ExpiryDialog,o as PeriodChoice};
