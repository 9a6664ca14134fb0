import{a as o,b as r}from"./part-YSUKBCNE.js";import"./part-Y5XWJ2LO.js";export{r as ExpiryDialog,o as PeriodChoice};
