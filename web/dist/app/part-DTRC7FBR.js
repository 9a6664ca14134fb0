import{a as o,b as r}from"./part-XLDVYFWE.js";import"./part-NE4FCR2K.js";export{r as ExpiryDialog,o as PeriodChoice};
