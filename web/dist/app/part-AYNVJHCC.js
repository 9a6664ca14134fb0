import{a as o,b as r}from"./part-JK67I2TS.js";import"./part-U2VPRJIP.js";export{r as ExpiryDialog,o as PeriodChoice};
