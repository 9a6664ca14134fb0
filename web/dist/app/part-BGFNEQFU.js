import{a as o,b as r}from"./part-TRREMB5T.js";import"./part-OLUNS7WS.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{r as ExpiryDialog,o as PeriodChoice};
