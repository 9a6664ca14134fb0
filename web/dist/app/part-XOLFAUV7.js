import{a as o,b as r}from"./part-3L3ZQSBE.js";import"./part-IKWB4ZXT.js";export{r as ExpiryDialog,o as PeriodChoice};
