import{a as o,b as r}from"./part-X4NUBRXA.js";import"./part-BFRG5Z4T.js";export{r as ExpiryDialog,o as PeriodChoice};
