import{a as o,b as r}from"./part-MGRI2UMK.js";import"./part-5WYNJ7ZV.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{r as ExpiryDialog,o as PeriodChoice};
