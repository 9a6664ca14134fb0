import{a as o,b as r}from"./part-WFQCVJFR.js";import"./part-6H5UFW5X.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{r as ExpiryDialog,o as PeriodChoice};
