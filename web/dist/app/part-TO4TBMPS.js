import{a as o,b as r}from"./part-SYBXNQ3Q.js";import"./part-AQKEEF6O.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{r as ExpiryDialog,o as PeriodChoice};
