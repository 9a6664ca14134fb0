import{a as o,b as r}from"./part-CNFHNPBV.js";import"./part-VXMWM6IA.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{r as ExpiryDialog,o as PeriodChoice};
