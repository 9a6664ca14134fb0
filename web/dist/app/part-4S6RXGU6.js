import{a as o,b as r}from"./part-YWVX6WF3.js";import"./part-VUORVZUD.js";export{r as ExpiryDialog,o as PeriodChoice};
