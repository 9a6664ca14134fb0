import{a as o,b as r}from"./part-RJR3GNAN.js";import"./part-YFTMT4YQ.js";export{r as ExpiryDialog,o as PeriodChoice};
