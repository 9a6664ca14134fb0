import{a as o,b as r}from"./part-XZQKGGNC.js";import"./part-7QA6ECQ6.js";export{r as ExpiryDialog,o as PeriodChoice};
