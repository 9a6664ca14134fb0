import{a as o,b as r}from"./part-HF3PTZ6U.js";import"./part-N5VCCGCS.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{r as ExpiryDialog,o as PeriodChoice};
