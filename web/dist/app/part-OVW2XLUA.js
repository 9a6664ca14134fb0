import{a as o,b as r}from"./part-4QHM33BJ.js";import"./part-4DNFWMXR.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{r as ExpiryDialog,o as PeriodChoice};
