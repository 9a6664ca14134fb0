import{a as o,b as r}from"./part-2MND4ER2.js";import"./part-IH73QBQY.js";export{r as ExpiryDialog,o as PeriodChoice};
