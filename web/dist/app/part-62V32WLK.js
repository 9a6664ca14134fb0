import{a as o,b as r}from"./part-DJFRROC7.js";import"./part-IS74MAH7.js";export{r as ExpiryDialog,o as PeriodChoice};
