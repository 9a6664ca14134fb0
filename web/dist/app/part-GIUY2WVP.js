import{a as o,b as r}from"./part-Q5YGOF3D.js";import"./part-EXBL6LDN.js";export{r as ExpiryDialog,o as PeriodChoice};
