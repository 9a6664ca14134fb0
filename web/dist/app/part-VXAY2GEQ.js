import{a as o,b as r}from"./part-7TPCZSA3.js";import"./part-KRTNZCMD.js";export{r as ExpiryDialog,o as PeriodChoice};
