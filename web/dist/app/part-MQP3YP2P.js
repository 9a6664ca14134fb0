import{a as o,b as r}from"./part-OC7ZJFX5.js";import"./part-PVFGOOTN.js";export{r as ExpiryDialog,o as PeriodChoice};
