import{a as o,b as r}from"./part-JZMCONRL.js";import"./part-QP4TOWIM.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{r as ExpiryDialog,o as PeriodChoice};
