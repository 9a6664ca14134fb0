import{a as o,b as r}from"./part-U4G3SBLA.js";import"./part-F6DHWA3B.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{r as ExpiryDialog,o as PeriodChoice};
