import{a as o,b as r}from"./part-QLUNXKLC.js";import"./part-2T6PTDPS.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{r as ExpiryDialog,o as PeriodChoice};
