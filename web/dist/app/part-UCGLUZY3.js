import{a as o,b as r}from"./part-NA7NREKX.js";import"./part-B3AMS7JK.js";export{r as ExpiryDialog,o as PeriodChoice};
