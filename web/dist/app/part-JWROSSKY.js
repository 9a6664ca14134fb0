import{a as o,b as r}from"./part-KNOVEJTB.js";import"./part-FEPQPZLO.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{r as ExpiryDialog,o as PeriodChoice};
