import{a as o,b as r}from"./part-HPO5PXZY.js";import"./part-Y5QLIIGS.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{r as ExpiryDialog,o as PeriodChoice};
