import{a as o,b as r}from"./part-E74ZNLWH.js";import"./part-HCW7LGSX.js";export{r as ExpiryDialog,o as PeriodChoice};
