import{a as o,b as r}from"./part-G2SXW7GX.js";import"./part-ALEBXD2K.js";export{r as ExpiryDialog,o as PeriodChoice};
