import{a as o,b as r}from"./part-RHZTCDN6.js";import"./part-ZIDLFAE6.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{r as ExpiryDialog,o as PeriodChoice};
