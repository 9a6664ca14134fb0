import{a as o,b as r}from"./part-2SUQVESU.js";import"./part-V3TBHPUS.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{r as ExpiryDialog,o as PeriodChoice};
