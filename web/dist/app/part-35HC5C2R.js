import{a as o,b as r}from"./part-RWCRUJXN.js";import"./part-PWGTP2WI.js";export{r as ExpiryDialog,o as PeriodChoice};
