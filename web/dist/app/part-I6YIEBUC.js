import{a as o,b as r}from"./part-WIHI65YQ.js";import"./part-WVQP6GT5.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{r as ExpiryDialog,o as PeriodChoice};
