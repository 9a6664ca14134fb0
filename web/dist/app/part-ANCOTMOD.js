import{a as o,b as r}from"./part-JYMFY7R4.js";import"./part-CZX7MIT4.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{r as ExpiryDialog,o as PeriodChoice};
