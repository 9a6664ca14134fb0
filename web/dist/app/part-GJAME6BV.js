import{a as o,b as r}from"./part-7SXXJXRF.js";import"./part-BZT4UAVQ.js";export{r as ExpiryDialog,o as PeriodChoice};
