import{a as o,b as r}from"./part-5KVYLALA.js";import"./part-7TDMUSDX.js";export{r as ExpiryDialog,o as PeriodChoice};
