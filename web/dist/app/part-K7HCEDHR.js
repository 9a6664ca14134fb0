import{a as o,b as r}from"./part-SIKQ4LSD.js";import"./part-C6ICEGOF.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{r as ExpiryDialog,o as PeriodChoice};
