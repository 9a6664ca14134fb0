import{a as o,b as r}from"./part-KQJRGWJ5.js";import"./part-EDGVA2XE.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{r as ExpiryDialog,o as PeriodChoice};
