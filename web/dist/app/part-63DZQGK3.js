import{a as o,b as r}from"./part-PXAAMUB5.js";import"./part-GSG5M7MV.js";export{r as ExpiryDialog,o as PeriodChoice};
