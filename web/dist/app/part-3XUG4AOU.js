import{a as o,b as r}from"./part-2L2YM5VP.js";import"./part-6YIWYBP7.js";export{r as ExpiryDialog,o as PeriodChoice};
