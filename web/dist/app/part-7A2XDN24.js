import{a as o,b as r}from"./part-JKI5M5DD.js";import"./part-HULOYBW2.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{r as ExpiryDialog,o as PeriodChoice};
