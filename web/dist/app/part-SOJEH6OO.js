import{a as o,b as r}from"./part-CGSFQFL2.js";import"./part-NXQ5OKCL.js";export{r as ExpiryDialog,o as PeriodChoice};
