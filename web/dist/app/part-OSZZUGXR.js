import{a as o,b as r}from"./part-7KQ5AKI7.js";import"./part-4L7GXEQ6.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{r as ExpiryDialog,o as PeriodChoice};
