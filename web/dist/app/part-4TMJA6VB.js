import{a as o,b as r}from"./part-H5WZPQMV.js";import"./part-3ZUBZ5Q3.js";export{r as ExpiryDialog,o as PeriodChoice};
