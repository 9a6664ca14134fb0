import{a as o,b as r}from"./part-WAS4OQZM.js";import"./part-D6BLPRSI.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{r as ExpiryDialog,o as PeriodChoice};
