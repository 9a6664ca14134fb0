import{a as o,b as r}from"./part-BFER53RL.js";import"./part-XCJGLTNR.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{r as ExpiryDialog,o as PeriodChoice};
