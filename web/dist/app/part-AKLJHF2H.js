import{a as o,b as r}from"./part-NVYDPIEU.js";import"./part-CWKM3XBY.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{r as ExpiryDialog,o as PeriodChoice};
