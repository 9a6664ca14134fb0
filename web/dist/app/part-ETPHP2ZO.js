import{a as o,b as r}from"./part-B7TAD2EY.js";import"./part-AMMNDGXC.js";export{r as ExpiryDialog,o as PeriodChoice};
