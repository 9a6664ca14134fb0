import{a as o,b as r}from"./part-76DDS4JJ.js";import"./part-MGTY7JVR.js";export{r as ExpiryDialog,o as PeriodChoice};
