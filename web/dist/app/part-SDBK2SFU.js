import{a as o,b as r}from"./part-NYIZ6CRO.js";import"./part-VYY3D5XM.js";export{r as ExpiryDialog,o as PeriodChoice};
