import{a as o,b as r}from"./part-AMWKI5XL.js";import"./part-ABNDZKVB.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{r as ExpiryDialog,o as PeriodChoice};
