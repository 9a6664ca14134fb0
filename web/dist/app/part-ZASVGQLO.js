import{a as o,b as r}from"./part-IDZ5H6JL.js";import"./part-IPKPXCSJ.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{r as ExpiryDialog,o as PeriodChoice};
