import{a as o,b as r}from"./part-YDZTPTFP.js";import"./part-TTTYYLBB.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{r as ExpiryDialog,o as PeriodChoice};
