import{a as o,b as r}from"./part-XGQGGVMT.js";import"./part-HSEWWJ2Z.js";export{r as ExpiryDialog,o as PeriodChoice};
