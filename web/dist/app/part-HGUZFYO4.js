import{a as o,b as r}from"./part-72AGZ4IA.js";import"./part-ZTAI55UO.js";export{r as ExpiryDialog,o as PeriodChoice};
