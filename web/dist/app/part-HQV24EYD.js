import{a as o,b as r}from"./part-TVXY3SGO.js";import"./part-JHJ32FNO.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{r as ExpiryDialog,o as PeriodChoice};
