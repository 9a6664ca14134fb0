import{a as o,b as r}from"./part-V3JK6QDO.js";import"./part-NAKBXJVA.js";export{r as ExpiryDialog,o as PeriodChoice};
