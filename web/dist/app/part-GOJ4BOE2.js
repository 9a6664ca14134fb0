import{a as o,b as r}from"./part-E2RB6IWI.js";import"./part-2QJ3TKPC.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{r as ExpiryDialog,o as PeriodChoice};
