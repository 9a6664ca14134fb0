import{a as o,b as r}from"./part-YV7VNKO3.js";import"./part-5RB7SNJA.js";export{r as ExpiryDialog,o as PeriodChoice};
