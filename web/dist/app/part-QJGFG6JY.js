import{a as o,b as r}from"./part-QEILYUSK.js";import"./part-VRHDEPBK.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{r as ExpiryDialog,o as PeriodChoice};
