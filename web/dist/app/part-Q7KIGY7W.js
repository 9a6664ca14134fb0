import{a as o,b as r}from"./part-OMTDRN2N.js";import"./part-QACPOZ5P.js";export{r as ExpiryDialog,o as PeriodChoice};
