import{a as o,b as r}from"./part-T4BLX4EE.js";import"./part-X6SBV6IQ.js";export{r as ExpiryDialog,o as PeriodChoice};
