import{a as o,b as r}from"./part-TQIBJLKZ.js";import"./part-UNY5I3VM.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{r as ExpiryDialog,o as PeriodChoice};
