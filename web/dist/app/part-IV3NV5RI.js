import{a as o,b as r}from"./part-C2ZN65IH.js";import"./part-7B2VB42W.js";export{r as ExpiryDialog,o as PeriodChoice};
