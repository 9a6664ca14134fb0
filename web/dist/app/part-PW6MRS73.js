import{a as o,b as r}from"./part-BTQGUNOH.js";import"./part-HFYHNQQG.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{r as ExpiryDialog,o as PeriodChoice};
