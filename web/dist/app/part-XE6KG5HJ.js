import{a as o,b as r}from"./part-7N3WCAEY.js";import"./part-XUJAFHVL.js";export{r as ExpiryDialog,o as PeriodChoice};
