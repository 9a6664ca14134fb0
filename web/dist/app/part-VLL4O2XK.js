import{a as o,b as r}from"./part-UW4CTVEU.js";import"./part-3JGV3J2G.js";export{r as ExpiryDialog,o as PeriodChoice};
