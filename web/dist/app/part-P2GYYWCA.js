import{a as o,b as r}from"./part-7QRUXNIR.js";import"./part-B53DSQOY.js";export{r as ExpiryDialog,o as PeriodChoice};
