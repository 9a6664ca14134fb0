import{a as o,b as r}from"./part-Y2YKAGYS.js";import"./part-4SOLH3L3.js";export{r as ExpiryDialog,o as PeriodChoice};
