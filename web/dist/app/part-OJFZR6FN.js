import{a as o,b as r}from"./part-2E5HGNNT.js";import"./part-B52IB6VL.js";export{r as ExpiryDialog,o as PeriodChoice};
