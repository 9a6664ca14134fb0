import{a as o,b as r}from"./part-QGKEWQ3Z.js";import"./part-GCML7QV7.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{r as ExpiryDialog,o as PeriodChoice};
