import{a as o,b as r}from"./part-JCOZIDNO.js";import"./part-2QUPG67L.js";export{r as ExpiryDialog,o as PeriodChoice};
