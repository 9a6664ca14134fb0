import{a as o,b as r}from"./part-7IU6XY7Q.js";import"./part-G2DOYTGT.js";export{r as ExpiryDialog,o as PeriodChoice};
