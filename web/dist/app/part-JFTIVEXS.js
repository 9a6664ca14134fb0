import{a as o,b as r}from"./part-WVXA462S.js";import"./part-DMALRSD7.js";export{r as ExpiryDialog,o as PeriodChoice};
