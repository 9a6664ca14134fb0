import{a as o,b as r}from"./part-DVHUSCSL.js";import"./part-JVBSH3KR.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{r as ExpiryDialog,o as PeriodChoice};
