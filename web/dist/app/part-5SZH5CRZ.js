import{a as o,b as r}from"./part-6KGLUHPY.js";import"./part-725U53MR.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{r as ExpiryDialog,o as PeriodChoice};
