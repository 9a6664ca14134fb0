import{a as o,b as r}from"./part-BLL3HLHE.js";import"./part-V2W4T72U.js";export{r as ExpiryDialog,o as PeriodChoice};
